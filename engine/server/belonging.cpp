// See belonging.hpp.
#include "engine/server/belonging.hpp"

#include <utility>

namespace drover::server {

bool Belonging::stay(Ticket asked) {
    if (leaving_ != asked) return false;
    leaving_.reset();
    return true;
}

// A notice older than the local log is ignored, since the server may have been added after it. A
// joining server that has a row is affected only if it may not rejoin.
Belonging::News Belonging::hear(const NoMember& told, const OwnLog& own) {
    if (outside_) {
        if (told.index < own.committed) return News::none;
        may_return_ = may_return_ && told.may_return;
        return News::known;
    }
    const bool forgotten = !told.may_return && own.has_row;
    const bool concerned = own.member || forgotten;
    return told.index > own.committed && concerned ? News::taken_out : News::none;
}

void Belonging::take_out(bool may_return, const std::string& how) {
    outside_ = true;
    may_return_ = may_return;
    how_ = how;
}

std::optional<Report> Belonging::take_line() {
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
