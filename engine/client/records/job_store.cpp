#include "engine/client/records/job_store.hpp"

#include "engine/base/ensure.hpp"
#include "engine/client/records/records.hpp"

namespace drover::client {

SharedJobPtr JobStore::known(SharedJobPtr job) const {
    const auto found = jobs_.find(job->name());
    return found == jobs_.end() ? job : found->second.job;
}

void JobStore::restore(const SharedJobPtr& job) {
    Held& held = jobs_[job->name()];
    if (held.holders++ == 0) held.job = job;
}

void JobStore::hold(const SharedJobPtr& job, Turn& turn) {
    // A job's record can be large, so it is written once per job, not once per allocation.
    const bool is_new = !jobs_.contains(job->name());
    restore(job);
    if (turn.jobs_apart && is_new) turn.journal.put(records::job_key(job->name()), job->bytes());
}

void JobStore::release(const SharedJobPtr& job, Turn& turn) {
    const auto found = jobs_.find(job->name());
    ENSURE(found != jobs_.end());
    if (--found->second.holders > 0) return;
    turn.journal.erase(records::job_key(job->name()));
    jobs_.erase(found);
}

void JobStore::store(Turn& turn) const {
    for (const auto& [name, held] : jobs_)
        turn.journal.put(records::job_key(name), held.job->bytes());
}

}  // namespace drover::client
