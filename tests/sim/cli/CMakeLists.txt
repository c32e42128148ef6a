drover_test(sim_command_test engine_base CLI11::CLI11)
