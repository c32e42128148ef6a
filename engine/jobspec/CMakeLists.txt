drover_room(engine_jobspec engine_schema engine_cron engine_hcl PkgConfig::RE2)
