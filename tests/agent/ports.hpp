// Reserves free TCP ports for a test.
#pragma once

#include <cstdint>

namespace drover::agent::cluster {

// A range of ports that nothing listens on and that no other test of this kind takes while this one
// lives. They lie below the range that the kernel gives to outgoing connections, so that a killed
// agent finds its own ones free when it comes back.
class Ports {
public:
    explicit Ports(std::uint16_t count);
    ~Ports();
    Ports(const Ports&) = delete;
    Ports& operator=(const Ports&) = delete;

    [[nodiscard]] std::uint16_t first() const { return first_; }

private:
    std::uint16_t first_{};
    int name_{-1};
};

}  // namespace drover::agent::cluster
