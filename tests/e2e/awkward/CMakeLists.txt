drover_test(agent_awkward_test agent_cluster PkgConfig::RE2)
target_sources(agent_awkward_test PRIVATE fields.cpp raw_http.cpp routes.cpp subject.cpp values.cpp)
target_compile_definitions(agent_awkward_test PRIVATE DROVER_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
