// Adds latency in both directions to the link between a simulated host and the bridge.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "tests/e2e/harness/first_process.hpp"

namespace drover::agent::hosts {

class Tool;

// Returns the name of the bridge-side interface of a host's veth pair.
[[nodiscard]] std::string port_of(unsigned host);

class DelayLine {
public:
    DelayLine(const InitProcess& host, unsigned number, std::chrono::milliseconds one_way);
    ~DelayLine();
    DelayLine(const DelayLine&) = delete;
    DelayLine& operator=(const DelayLine&) = delete;

private:
    unsigned number_;
    std::unique_ptr<Tool> hub_, filter_;
};

}  // namespace drover::agent::hosts
