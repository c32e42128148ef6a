drover_room(engine_hcl engine_base PkgConfig::RE2)
