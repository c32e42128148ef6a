drover_room(engine_query engine_state PkgConfig::RE2)
