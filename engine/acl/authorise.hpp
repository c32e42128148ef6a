// The one question that is asked before a request is carried out or passed on, on every server that
// it reaches: who sent it, and may they?
#pragma once

#include "engine/acl/callers.hpp"
#include "engine/acl/config.hpp"
#include "engine/base/result.hpp"

namespace drover::schema {
class Request;
}

namespace drover::acl {

struct Decision {
    CallerPtr caller;  // null where the credential is not valid
    // A refusal is Errc::permission_denied and one of Nomad's texts. A caller with a valid
    // credential is also told what it lacks, after "Permission denied: ".
    Result<void> verdict;
};

class Authoriser {
public:
    explicit Authoriser(const Config& config) : config_{config} {}

    // `now` decides whether a token has expired.
    [[nodiscard]] Decision authorise(const schema::Request& request, const state::StateView& view,
                                     WallTime now);
    [[nodiscard]] std::size_t cached_bytes() const { return callers_.cached_bytes(); }

private:
    Config config_;
    Callers callers_;
};

}  // namespace drover::acl
