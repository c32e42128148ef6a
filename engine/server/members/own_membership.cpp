#include "engine/server/members/own_membership.hpp"

#include <algorithm>
#include <utility>

namespace drover::server {

bool OwnMembership::stay(Ticket ticket) {
    if (leaving_ != ticket) return false;
    leaving_.reset();
    return true;
}

// A notice older than the local log is ignored, since the server may have been added after it. A
// joining server that has a row is affected only if it may not rejoin.
OwnMembership::NoticeResult OwnMembership::hear(const NoMember& notice, const OwnLog& own) {
    newest_notice_ = std::max(newest_notice_, notice.index);
    if (outside_) {
        if (notice.index < std::max(own.committed, newest_notice_)) return NoticeResult::none;
        may_return_ = may_return_ && notice.may_return;
        return NoticeResult::known;
    }
    const bool forgotten = !notice.may_return && own.has_row;
    const bool concerned = own.member || forgotten;
    return notice.index > own.committed && concerned ? NoticeResult::taken_out : NoticeResult::none;
}

void OwnMembership::take_out(bool may_return, const std::string& how) {
    outside_ = true;
    may_return_ = may_return;
    how_ = how;
}

std::optional<Report> OwnMembership::take_log_line() {
    const auto how = std::exchange(how_, std::nullopt);
    if (!how || !outside_) return std::nullopt;
    if (leaves()) {
        return Report{Severity::info,
                      "this server left its group " + *how + "; it comes back when it starts"};
    }
    if (may_return_) {
        return Report{Severity::warning,
                      "this server was taken out of its group " + *how +
                          ", because it was not heard or an operator said so; it asks to be taken "
                          "in again"};
    }
    return Report{Severity::warning, "this server was removed from its group " + *how +
                                         "; it no longer takes part. Stop it; to let it join "
                                         "again, as a new server, empty its data directory first"};
}

}  // namespace drover::server
