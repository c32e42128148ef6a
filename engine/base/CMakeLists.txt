drover_room(engine_base tl::expected PkgConfig::RE2)
