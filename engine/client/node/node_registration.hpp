// Makes the node known to the servers and keeps it alive in their eyes: registers, declares it
// ready, sends heartbeats in time, and begins anew when told that nobody knows it. Whatever happens
// here, tasks keep running.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "engine/client/post.hpp"

namespace drover::client {

class NodeRegistration {
public:
    // What a registration says beside the host's description of the node.
    struct Facts {
        std::optional<schema::ServerIds> owner;  // none: the node has nothing to lose
        std::map<std::string, std::string> attributes{};
        bool is_urgent{};  // tasks are stopped unless the servers answer in time
    };

    explicit NodeRegistration(Instant now) : last_success_{now}, phase_{Unregistered{now}} {}

    [[nodiscard]] bool registered() const;
    [[nodiscard]] bool is_failing() const { return failures_ != 0; }
    // Not empty from when servers refuse the node, which holds allocations, until some accept it.
    [[nodiscard]] const std::string& rejection() const { return rejection_; }
    // When no heartbeat will have reached the servers for so long. Never before the next has had
    // its time to fail: between two of them silence means nothing.
    [[nodiscard]] Instant unheard_for(Duration limit) const;
    // Whether the servers cannot have marked the node as down since its last heartbeat.
    [[nodiscard]] bool has_lease(const Turn& turn) const;
    // Called in the first step, with the last contact that an earlier run of the agent has stored.
    // Without one (0), the time without servers counts from now.
    void resume(WallTime stored_contact, const Turn& turn);
    [[nodiscard]] WallTime last_contact() const { return last_contact_; }
    // The monotonic clock stands still while a machine is suspended. If the wall clock has run
    // ahead of it, that time counts as time without servers, and the result is true.
    [[nodiscard]] bool count_suspension(const Turn& turn);
    // Every later heartbeat carries these fields.
    void confirm_restore(schema::UpdateNodeStatusRequest fields, Instant now);

    // As the last answer to a heartbeat told it; see NodeWritten.
    [[nodiscard]] std::uint64_t catalog_epoch() const { return catalog_epoch_; }

    // The servers hold the node for less than ready: they want to hear how everything stands. True
    // once per such answer.
    [[nodiscard]] bool take_wish_for_reports() { return std::exchange(reports_wanted_, false); }
    // They have heard it: asks again, soon, to be held for ready.
    void reports_taken(Instant now);

    // There is something new to say of the node.
    void renew(Instant now) { phase_ = Unregistered{now}; }
    // Another part was told that the node is unknown.
    void forgotten(Turn& turn);
    // `facts` count only while the node is not registered.
    void advance(const Facts& facts, Post& post, Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

    // True where the answer was for this part.
    bool on(const ResponseReceived& news, Post& post, Turn& turn);
    bool on(const RequestFailed& news, Turn& turn);

private:
    struct Unregistered {
        Instant try_at;
    };
    struct Registering {
        Ticket ticket;
    };
    struct Resting {  // between two heartbeats
        Instant next_at;
    };
    struct Beating {
        Ticket ticket;
    };

    [[nodiscard]] bool awaits(Ticket ticket) const;
    void beat_soon(Instant now);
    void beat(Post& post, Turn& turn);
    void registration_failed(const std::string& reason, Turn& turn);
    void rejected(std::string why, Turn& turn);
    void heartbeat_failed(const std::string& reason, bool no_leader, Turn& turn);

    std::uint32_t failures_{};  // in a row
    bool ever_beaten_{};
    bool ready_ = true;  // as far as we know
    bool hurried_{};     // this heartbeat came early, for the sake of readiness
    bool reports_wanted_{};
    bool has_owner_{};  // in the latest registration
    std::string rejection_;
    Instant last_success_;
    WallTime last_contact_;  // the same moment, for the disk
    Instant sent_at_;        // of the request in flight
    schema::UpdateNodeStatusRequest confirmation_;
    std::uint64_t known_index_ = 1;  // of the log, from the latest answer
    Duration ttl_{};
    std::uint64_t catalog_epoch_{};
    std::variant<Unregistered, Registering, Resting, Beating> phase_;
};

// How long to wait after a heartbeat that failed with `left` of the time to live: soon while there
// is hope to make it in time, seldom once the node is given up for lost anyway.
[[nodiscard]] Duration heartbeat_retry_delay(Duration left, Prng& prng);

}  // namespace drover::client
