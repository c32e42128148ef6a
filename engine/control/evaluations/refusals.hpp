// Which nodes refuse plans again and again: the scheduler thinks that they have room, and the last
// look before a commit finds that they have not. Something is wrong with such a node, and it is
// better left out than tried for ever. nomad-semantics 2.5.3; off unless the configuration says so.
#pragma once

#include <deque>
#include <map>

#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "engine/control/config.hpp"

namespace drover::control {

class Refusals {
public:
    explicit Refusals(const Config& config) : config_{config} {}

    // True where the node has refused so often lately that it is to take no more work. No more than
    // a few nodes are told so in half an hour: a mistake of ours must not empty the cluster.
    [[nodiscard]] bool note(const Uuid& node, Instant now);

private:
    void forget_the_quietest();

    Config config_;
    std::map<Uuid, std::deque<Instant>> nodes_;  // when each refused, the latest last
    // Leaving out a node costs some minutes, which may be borrowed up to a limit.
    Instant borrowed_until_;
};

}  // namespace drover::control
