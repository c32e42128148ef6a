#include "engine/state/rules/bootstrap.hpp"

#include "engine/schema/acl.pb.h"

namespace drover::state {

// Nomad's tools parse the reset index from these messages.
Result<void> check_bootstrap(const Tables& tables, std::uint64_t reset_index) {
    const auto* const done = tables.of<AclBootstraps>().find(AclBootstraps::only);
    if (done == nullptr || (*done)->modify_index() == reset_index) return {};
    const std::string index = std::to_string((*done)->modify_index());
    if (reset_index == 0)
        return fail(Errc::invalid_argument,
                    "ACL bootstrap already done (reset index: " + index + ")");
    return fail(Errc::invalid_argument, "Invalid bootstrap reset index (specified " +
                                            std::to_string(reset_index) +
                                            ", reset index: " + index + ")");
}

}  // namespace drover::state
