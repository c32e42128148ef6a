drover_test(engine_regions_test engine_regions engine_query)
target_sources(engine_regions_test PRIVATE ../state/random_entries.cpp)
