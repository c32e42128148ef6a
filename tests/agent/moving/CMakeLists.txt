find_package(LibArchive REQUIRED)
drover_test(agent_moving_test drover_agent LibArchive::LibArchive)
