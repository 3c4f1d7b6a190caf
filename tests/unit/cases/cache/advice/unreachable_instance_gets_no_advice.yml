instance: {version: null}
advice: []
