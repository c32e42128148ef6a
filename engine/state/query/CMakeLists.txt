drover_room(engine_query engine_state engine_policy PkgConfig::RE2)
