// Migrates ephemeral disk data from allocations on other nodes to their replacements on this node.
// A migration waits for the previous allocation to end, then asks the host to fetch its data. If
// the other node is down or the transfer stalls, the replacement starts without the data.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/client/post.hpp"

namespace drover::client {

class DataMigrations {
public:
    struct Replacement {
        Uuid id;
        Uuid previous;
        std::string namespace_;
    };
    // Whether the replacement may start, with or without the data. The first call begins the
    // migration.
    [[nodiscard]] bool is_over(const Replacement& replacement, Turn& turn);
    // Cancels the migration, because the replacement has started or will never start.
    void forget(const Uuid& replacement, Turn& turn);

    // No request is sent until the node is registered.
    void advance(bool registered, Post& post, Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline(bool registered) const;

    // Returns true if the event belongs to a request that this class sent.
    bool on(const ResponseReceived& event, Turn& turn);
    void on(const DataFetched& event, Turn& turn);
    void on(const DataFetchFailed& event, Turn& turn);
    void on(const DataProgress& event, Turn& turn);

    // A progress message, to be recorded as an event on the replacement's tasks.
    struct ProgressMessage {
        Uuid replacement;
        std::string text;
    };
    [[nodiscard]] std::vector<ProgressMessage> take_messages() {
        return std::exchange(messages_, {});
    }

private:
    enum class Phase : std::uint8_t { resting, asking, fetching, over };
    struct Move {
        Replacement replacement;
        Phase phase = Phase::resting;
        Instant next_at;     // when the next request is due
        Instant give_up_at;  // timeout; extended whenever more data arrives
        std::optional<Ticket> asked{};
        std::optional<Uuid> node{};  // node of the ended allocation; its status is queried next
        std::uint64_t index{};       // index of the last response about the previous allocation
        std::uint32_t failures{};    // failed fetch attempts
        std::string timeout_reason = "it did not end in time";
        std::uint64_t bytes{};     // most bytes received in any one attempt
        Instant next_progress_at;  // when the next progress message is due
        Duration progress_interval{};
    };
    using Moves = std::map<Uuid, Move>;

    void ask(Move& move, Post& post, Turn& turn);
    void on_allocation_response(Move& move, const schema::Response& response, Turn& turn);
    void on_node_response(Move& move, const schema::Response& response, Turn& turn);
    void rest(Move& move, Duration pause, Turn& turn);
    void give_up(Move& move, const std::string& reason, Turn& turn);
    void add_message(const Move& move, std::string text);
    [[nodiscard]] Move* find(Ticket ticket);
    [[nodiscard]] Move* fetching(const Uuid& replacement);

    Moves moves_;
    std::vector<ProgressMessage> messages_;
};

}  // namespace drover::client
