// Carries out a request about a multiregion job in each of the job's regions. Every region
// authorises the caller's own token.
#pragma once

#include "engine/base/prng.hpp"
#include "engine/regions/forwarder.hpp"

namespace drover::regions {

class MultiregionJobs {
public:
    MultiregionJobs(const Context& context, Forwarder& forwarder, Prng prng)
        : context_{context}, forwarder_{forwarder}, prng_{prng} {}

    // Returns false, and does nothing, if the request concerns only this region.
    [[nodiscard]] bool take(const schema::Request& request, const Then& reply);

private:
    struct Registration;
    using RegistrationPtr = std::shared_ptr<Registration>;

    [[nodiscard]] bool applies_to(const schema::Job& job) const;
    [[nodiscard]] state::JobPtr stored_job(const schema::Request& request,
                                           const schema::Job& job) const;
    [[nodiscard]] schema::Job as_written(const schema::Request& request,
                                         const schema::Job& job) const;

    void plan(schema::Request request, const Then& reply);
    // Asks all regions whether they would accept the job, and registers it only if all would.
    void run(schema::Request request, const schema::Job& job, const Then& reply);
    void choose_rollout(Registration& registration, const std::vector<ResponsePtr>& checks);
    void register_next(const RegistrationPtr& registration);
    void revert(schema::Request request, const schema::WriteChecked& checked, const Then& reply);
    void stop(const schema::Request& request, const schema::Job& job, const Then& reply);

    const Context& context_;
    Forwarder& forwarder_;
    Prng prng_;
};

}  // namespace drover::regions
