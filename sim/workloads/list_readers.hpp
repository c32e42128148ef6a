// Clients that follow lists as users of the API do: each asks for what is newer than the index that
// it was told last, and is to be woken by every change that lasts. Some ask any server for the
// present, the others are content with what their server knows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/cluster/observer.hpp"
#include "sim/cluster/requests.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/workloads/list_history.hpp"

namespace drover::sim {

class World;

class Readers final : public Part {
public:
    Readers(const Scenario& scenario, const Prng& root);

    void start(World& world) override;
    // Whether somebody waits for a change that his server has known for a while.
    void look(World& world);

private:
    struct Reader {
        std::size_t list{};
        bool present{};  // an old answer will not do
        Duration interval{};
        Prng prng;
        std::uint64_t index{};  // that it was told last
        std::uint32_t server{};
        std::uint64_t incarnation{};  // of that server when it was asked
        bool waits{};
        std::optional<Instant> overdue_since{};
    };
    void ask_later(World& world, std::size_t reader);
    void ask(World& world, std::size_t reader);
    void told(World& world, std::size_t reader, std::uint64_t newest_before, const Answer& answer);

    std::vector<Reader> readers_;
    std::vector<ListHistory> histories_;  // indexed by Reader::list
};

}  // namespace drover::sim
