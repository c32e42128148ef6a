// Tracks whether this server is a member of its Raft group or is outside it, either permanently or
// until it rejoins. The server learns this from its own log, from another server, or from its state
// at startup. Internal.
#pragma once

#include <optional>
#include <string>

#include "engine/raft/types.hpp"
#include "engine/server/boundary.hpp"

namespace drover::server {

class OwnMembership {
public:
    // What the local log says about this server.
    struct OwnLog {
        raft::Index committed;
        bool member{};
        bool has_row{};  // has a row in the servers table
    };
    enum class NoticeResult : std::uint8_t { none, known, taken_out };

    [[nodiscard]] bool outside() const { return outside_; }
    // Whether the server should ask to rejoin.
    [[nodiscard]] bool wants_to_return() const { return outside_ && may_return_ && !leaves(); }
    // Whether the host has asked to leave. The server then does not rejoin until it is restarted.
    [[nodiscard]] bool leaves() const { return leaving_.has_value(); }

    void want_to_leave(Ticket ticket) { leaving_ = ticket; }
    // Cancels the leave after its request was rejected. Returns false if the ticket is not that of
    // the leave request.
    [[nodiscard]] bool stay(Ticket ticket);

    // Handles another server's notice that this server is not a member. The notice counts only if
    // it is newer than the local log. On `taken_out`, the caller must call take_out().
    [[nodiscard]] NoticeResult hear(const NoMember& notice, const OwnLog& own);
    // `how` is included in the log message.
    void take_out(bool may_return, const std::string& how);
    // Call this if the state at startup says that the server was removed but may rejoin.
    void start_outside() { outside_ = may_return_ = true; }
    void take_in() { outside_ = may_return_ = false; }

    // Returns, once, the log message that explains why the server is outside.
    [[nodiscard]] std::optional<Report> take_log_line();

private:
    bool outside_ = false;
    bool may_return_ = false;
    raft::Index newest_notice_{};  // the sender of an older one may not know of the admission
    std::optional<Ticket> leaving_;
    std::optional<std::string> how_;  // how the server was removed; cleared once logged
};

}  // namespace drover::server
