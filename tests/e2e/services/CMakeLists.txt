pkg_check_modules(LDNS REQUIRED IMPORTED_TARGET ldns)
drover_test(agent_services_test agent_cluster drover_agent PkgConfig::LDNS)
