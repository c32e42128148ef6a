drover_test(engine_policy_test engine_policy)
target_sources(engine_policy_test PRIVATE spoken.cpp)
# The same random policies each time; README.md of engine/policy says how to try others.
set_tests_properties(engine_policy_test engine_policy_test_long PROPERTIES ENVIRONMENT "RC_PARAMS=seed=62 max_success=5000")
drover_benchmark(engine_policy_bench engine_policy)
