// Only Linux isolates tasks.
#include "drivers/shared/isolation/isolation.hpp"

namespace drover::drivers {

Result<void> can_isolate() { return fail(Errc::unsupported, "only Linux has namespaces"); }

void Isolation::add_to(Record& record) const { record.add("isolated", std::int64_t{1}); }

Result<Isolation> Isolation::read_from(const Record& /*record*/) {
    return tl::unexpected{can_isolate().error()};
}

}  // namespace drover::drivers
