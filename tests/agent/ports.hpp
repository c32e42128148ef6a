// Reserves free TCP ports for a test.
#pragma once

#include <cstdint>

namespace drover::agent::cluster {

// Reserves a range of unused ports against other tests for the lifetime of this object. The ports
// are below the kernel's ephemeral range, so a killed agent finds them free when it restarts.
class Ports {
public:
    explicit Ports(std::uint16_t count);
    ~Ports();
    Ports(const Ports&) = delete;
    Ports& operator=(const Ports&) = delete;

    [[nodiscard]] std::uint16_t first() const { return first_; }
    [[nodiscard]] std::uint16_t at(std::uint16_t offset) const {
        return static_cast<std::uint16_t>(first_ + offset);
    }

private:
    std::uint16_t first_{};
    int name_{-1};
};

}  // namespace drover::agent::cluster
