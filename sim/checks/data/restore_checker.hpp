// The check "restore": after a restore, each table is what the server had when it saved the file.
#pragma once

#include <map>

#include "engine/state/view.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class RestoreChecker final : public Observer {
public:
    void request_sent(World& world, std::uint64_t id, std::optional<std::uint32_t> from,
                      std::uint32_t server, const schema::Request& request) override;
    void request_closed(World& world, std::uint64_t id, const schema::Response* response) override;

private:
    std::map<std::uint64_t, state::StateView> saved_;      // by the fingerprint of the file
    std::map<std::uint64_t, state::StateView> restoring_;  // by request
};

}  // namespace drover::sim
