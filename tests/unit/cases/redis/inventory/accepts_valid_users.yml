hosts:
  a:
    says:
      redis_users:
        - {name: 'cart@eu-1', rules: '~cart:* %R~shared:* &cart:* +@read +@write -@dangerous', password: sixteen-letters-1}
        - {name: gone, state: absent}
        - {name: nobody.yet, rules: 'off', password: 'with blanks and "quotes"'}
