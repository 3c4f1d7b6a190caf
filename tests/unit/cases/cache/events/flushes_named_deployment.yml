says: {flush: cache}
flush: true
