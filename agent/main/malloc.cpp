// The settings of jemalloc. The variable MALLOC_CONF overrides them.
//
// - Each arena has partly used pages of its own, so there are few of them.
// - Freed pages go back to the system within about a second. Without any delay, a scheduler would
//   spend a third of its time on page faults.
// - A huge page would stay resident as long as any part of it is in use.
extern "C" {
const char* malloc_conf = "narenas:2,dirty_decay_ms:1000,muzzy_decay_ms:0,thp:never";
}
