says: {cache_family: mesage}
errors: [[CACHE_FAMILY_UNKNOWN, [mesage, message, user_profile, user_online]]]
