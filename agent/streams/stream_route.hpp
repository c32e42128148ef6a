// The next hop of a stream to another region.
#pragma once

#include <string>

#include "io/transport/transport.hpp"

namespace drover::agent {

struct StreamRoute {
    io::Transport* transport{};
    io::Target target;
    std::string opening;
};

}  // namespace drover::agent
