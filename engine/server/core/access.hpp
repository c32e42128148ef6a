// Authorises requests. A read is authorised each time it is about to be answered, so a blocking
// query shows nothing to a token that was revoked meanwhile. A write is authorised on each server
// before that server proposes or forwards it. Internal.
//
// Only a server that has caught up with the leader denies a write, because it may not have applied
// the caller's token yet.
#pragma once

#include "engine/acl/authorise.hpp"
#include "engine/server/core/open_requests.hpp"

namespace drover::server {

class AccessControl {
public:
    explicit AccessControl(const acl::Config& config) : authoriser_{config} {}

    // A request that is not admitted is answered, or waits to be authorised again.
    [[nodiscard]] bool admit_write(StepContext& step, OpenRequests& requests, RequestKey key);
    [[nodiscard]] bool admit_read(StepContext& step, OpenRequests& requests, RequestKey key);

    [[nodiscard]] std::size_t cached_bytes() const { return authoriser_.cached_bytes(); }

private:
    [[nodiscard]] Result<void> authorise(const StepContext& step, Pending& pending);

    acl::Authoriser authoriser_;
};

}  // namespace drover::server
