// The clients of kind `tenant`. Each operation is a few racing writes and a burst of probes.
#pragma once

#include <set>
#include <string>

#include "engine/base/prng.hpp"
#include "sim/world/observer.hpp"

namespace drover::schema {
class Authentication;
}

namespace drover::sim {

struct Chooser;

// Every server enforces ACLs throughout the scenario.
[[nodiscard]] bool always_has_acl(const Scenario& scenario);

class Tenants final : public Part {
public:
    Tenants(const Scenario& scenario, const Prng& root);

    void start(World& world) override;

private:
    void act_later(World& world, Duration interval);
    void act(World& world);
    void write(World& world, const Chooser& choose);
    void probe(World& world, const Chooser& choose, std::uint32_t server);
    [[nodiscard]] schema::Authentication draw_credential(const Chooser& choose);
    void send(World& world, std::uint32_t server, schema::Request request);

    Prng prng_;
    bool has_acl_;
    std::set<std::string> secrets_;  // of all tokens that were used, also the deleted ones
};

}  // namespace drover::sim
