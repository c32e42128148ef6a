// A long wire between a host and the bridge: both directions of it take time.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "tests/e2e/harness/first_process.hpp"

namespace drover::agent::hosts {

class Tool;

// The end of a host's link that is not on the host.
[[nodiscard]] std::string port_of(unsigned host);

class Wire {
public:
    Wire(const FirstProcess& host, unsigned number, std::chrono::milliseconds one_way);
    ~Wire();
    Wire(const Wire&) = delete;
    Wire& operator=(const Wire&) = delete;

private:
    unsigned number_;
    std::unique_ptr<Tool> hub_, filter_;
};

}  // namespace drover::agent::hosts
