// Tells the servers how the allocations fare: in batches, only the latest of each, again and again
// until it is acknowledged. A changed status or service leaves at once, other news waits for
// company or a moment; what is still being set up waits for that moment in any case.
//
// Nothing is told before the servers have told us what they believe, so that an agent that was
// restarted does not repeat what they know.
//
// Each request has a higher sequence than all before it, also than those of the agent's earlier
// runs, so servers can drop one that arrives late. The sequence comes from the servers' log: it
// needs neither the node's clock nor its disk.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>

#include "engine/base/uuid.hpp"
#include "engine/client/deadlines.hpp"
#include "engine/client/post.hpp"
#include "engine/client/rate_limiter.hpp"

namespace drover::client {

class ReportBatch {
public:
    explicit ReportBatch(Instant now) : pace_{now} {}

    void offer(const Uuid& id, const schema::Allocation& report, Instant now);
    // Changes only the services of the latest report.
    void offer_services(const Uuid& id, const schema::Allocation& report, Instant now);
    void withdraw(const Uuid& id);
    // The servers have acknowledged its latest report.
    [[nodiscard]] bool is_told(const Uuid& id) const;
    // The same, and all tasks are dead in that report.
    [[nodiscard]] bool is_end_told(const Uuid& id) const;
    // What the servers believed at that index; a contradiction to what they acknowledged is told
    // again.
    void servers_believe(const schema::Allocation& allocation, std::uint64_t index, Instant now);
    // The servers have changed this node's status or settings. They may have contradicted a report
    // once more while the node was down, so those reports are sent again.
    void repeat_contradicted(Instant now);
    // The servers' indexes are those of another history from now on.
    void count_anew();
    // Every run of the agent begins with a registration, which gets a new index of the log.
    void registered_at(std::uint64_t index);
    void allow() { allowed_ = true; }
    [[nodiscard]] bool is_allowed() const { return allowed_; }
    // They want to hear once more how everything stands that has not ended, or is lost.
    void repeat(Instant now);

    void advance(Post& post, Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline(const Config& config) const;

    enum class Outcome : std::uint8_t { not_ours, taken, refused, outdated, node_unknown };
    Outcome on(const ResponseReceived& news, Turn& turn);
    bool on(const RequestFailed& news, Turn& turn);

private:
    // As it is sent: a node may hold hundreds, and they are compared more often than read.
    struct Report {
        std::string bytes;
        std::string client_status;
        bool judged{};  // healthy or not
        std::uint64_t service_sequence{};
        bool has_ended{};

        [[nodiscard]] schema::Allocation message() const;
        friend bool operator==(const Report& one, const Report& other) {
            return one.bytes == other.bytes;
        }
    };
    using ReportPtr = std::shared_ptr<const Report>;
    struct Slot {
        ReportPtr latest;
        ReportPtr acknowledged;
        std::uint64_t acknowledged_index{};
        std::uint64_t compared_index{};  // their copy that was last compared, with this report:
        ReportPtr compared;
        std::string contradicted;  // the servers' status that we have told them against already
        std::optional<Instant> waiting_since;
        bool urgent{};
        bool repeated{};  // to be told though it is known
    };
    struct Flight {
        Ticket ticket;
        std::map<Uuid, ReportPtr> reports;
    };

    static void refresh(Slot& slot, Instant now);
    [[nodiscard]] static bool goes_now(const Slot& slot, const Turn& turn);
    [[nodiscard]] std::uint64_t sequence() const {
        return sequence_base_ + sequence_offset_ + requests_sent_;
    }
    void queue(const Uuid& id, const Slot& slot);
    void failed(const std::string& reason, Turn& turn);

    // A sequence is the sum of these three.
    std::uint64_t sequence_base_{};    // from the index of the latest registration
    std::uint64_t sequence_offset_{};  // 0 unless a restored state has sequences of a longer log
    std::uint64_t requests_sent_{};    // since that registration

    bool allowed_{};
    std::map<Uuid, Slot> slots_;
    std::set<Uuid> waiting_;   // slots whose latest is not acknowledged
    Deadlines urgent_, lazy_;  // since when those wait
    std::optional<Flight> flight_;
    std::uint32_t failures_{};  // in a row
    std::optional<Instant> retry_at_;
    RateLimiter pace_;
};

}  // namespace drover::client
