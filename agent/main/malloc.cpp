// When malloc returns freed memory to the system. mimalloc looks at that delay only when the thread
// allocates again, so whatever a burst has freed within it stays resident in an idle agent. Without
// any delay, a scheduler would spend a third of its time on page faults. Variables such as
// MIMALLOC_DECOMMIT_DELAY override these settings.
#include <mimalloc.h>

namespace {

[[maybe_unused]] const bool is_set = [] {
    mi_option_set_default(mi_option_decommit_delay, 5);  // milliseconds
    mi_option_set_default(mi_option_decommit_extend_delay, 0);
    mi_option_set_default(mi_option_segment_decommit_delay, 0);
    mi_option_set_default(mi_option_abandoned_page_decommit, 1);  // when a thread of the pool exits
    return true;
}();

}  // namespace
