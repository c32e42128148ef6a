// Clients that watch lists with blocking queries, as API users do. Each client waits for an index
// above the last one that it received, and every lasting change must wake it. Some clients use
// consistent reads and the others use stale reads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/script/workloads/list_history.hpp"
#include "sim/world/network/requests.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;

class ListReaders final : public Part {
public:
    ListReaders(const Scenario& scenario, const Prng& root);

    void start(World& world) override;
    // Fails the run if a client is still blocked although its server applied a change a while ago.
    void check(World& world);

private:
    struct Reader {
        std::size_t list{};
        bool is_consistent{};  // if false, the client uses stale reads
        Duration interval{};
        Prng prng;
        std::uint64_t index{};  // the last index received
        std::uint32_t server{};
        std::uint64_t incarnation{};  // the server's incarnation when the request was sent
        bool is_blocked{};
        std::optional<Instant> overdue_since{};
        server::ResponsePtr last_response{};  // with all its rows
    };
    void schedule_query(World& world, std::size_t reader);
    void send_query(World& world, std::size_t reader);
    void on_response(World& world, std::size_t reader, std::uint64_t newest_before,
                     const Answer& answer);

    std::vector<Reader> readers_;
    std::vector<ListHistory> histories_;  // indexed by Reader::list
};

}  // namespace drover::sim
