# In the order of the work, which is that of the arrows too.
add_subdirectory(feasible)
add_subdirectory(reconcile)
add_subdirectory(placement)
add_subdirectory(system)
add_subdirectory(rebalance)
drover_room(engine_scheduler engine_system engine_rebalance)
