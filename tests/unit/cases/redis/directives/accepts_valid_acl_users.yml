versions: ['7.0', '8.0']
config:
  user:
    - app on ">pa ss" ~app:* &news:* +@read -@dangerous +config|get
    - 'admin on #e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 ~* &* +@all (+get ~x)'
errors: []
