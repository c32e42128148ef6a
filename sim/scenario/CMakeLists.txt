drover_room(drover_scenario engine_state engine_cron engine_jobspec yaml-cpp)
