drover_room(engine_policy engine_hcl)
