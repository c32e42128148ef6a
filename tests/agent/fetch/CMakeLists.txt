find_package(LibArchive REQUIRED)
drover_test(agent_fetch_test drover_getter engine_jobspec Threads::Threads LibArchive::LibArchive)
