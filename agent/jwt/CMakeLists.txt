drover_room(drover_jwt engine_schema OpenSSL::Crypto)
