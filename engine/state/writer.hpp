// The only hand that writes tables. Every row goes in or out through here together with its digest,
// its derived indexes, the table's last index and the note of what changed. It decides nothing.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "engine/state/row_hash.hpp"
#include "engine/state/tables.hpp"
#include "engine/state/watch.hpp"

namespace drover::state {

// A derived index as a function of rows: what TableWriter keeps and what a rebuild must equal.
// A row that came (no before), changed, or went (no now).
// `index` is that of the entry; 0 where the rows are not new.
void index_allocation(Derived& derived, const AllocationRow* before, const AllocationRow* now,
                      std::uint64_t index);
// New rows of one batch: the same, sooner.
void index_placed_together(Derived& derived, const std::vector<AllocationPtr>& rows,
                           std::uint64_t index);
// Adds what so many such rows consume. A negative count takes them out.
void index_consumption(Derived& derived, const ConsumerKey& consumer, const Consumption& each,
                       std::int64_t count);
void index_evaluation(Derived& derived, const EvaluationPtr& row);
void unindex_evaluation(Derived& derived, const schema::Evaluation& row);
void index_deployment(Derived& derived, const DeploymentPtr& row);
void unindex_deployment(Derived& derived, const schema::Deployment& row);
void index_node(Derived& derived, const NodePtr& row);
void unindex_node(Derived& derived, const Uuid& id);
// The scaling policies of a job that came, changed, or went.
void index_job(Derived& derived, const schema::Job* before, const schema::Job* now);

// Rows that were put without being hashed: where a long log is replayed, most are gone before
// anybody asks for the digest. A key may stand here twice, or for a row that is no more.
template <class Kind>
using KeysOf = std::vector<typename Kind::Key>;
struct Unhashed : PerKind<KeysOf> {};
// Then the digests count every row.
void hash_rows(Tables& tables, const Unhashed& unhashed);

class TableWriter {
public:
    // Writes at `index`; what changed is appended to `changes`. Rows are hashed as they are put, or
    // else noted in `unhashed`.
    TableWriter(Tables& tables, std::uint64_t index, Changes& changes, Unhashed* unhashed = nullptr)
        : tables_{tables}, index_{index}, changes_{changes}, unhashed_{unhashed} {}

    [[nodiscard]] const Tables& tables() const { return tables_; }
    [[nodiscard]] std::uint64_t index() const { return index_; }

    // Rows that are messages, of any kind. A row takes the place of the one with its key.
    template <Plain Kind>
    void put(typename Kind::Pointer row);
    template <Plain Kind>
    void erase(const typename Kind::Key& key);
    // A job's newest version is a row of two tables, and is serialised once for both.
    void put_newest_version(const JobPtr& row);

    // Counts the reference to the row's job, whose record appears with its first allocation and
    // goes with its last.
    void put_allocation(AllocationPtr row);
    // New rows of one batch, which have their job, evaluation and deployment in common; not empty.
    void put_placed_together(std::vector<AllocationPtr> rows);
    void erase_allocation(const Uuid& id);

    void set_scheduler_configuration(SchedulerConfigurationPtr row);
    void set_feature_level(std::uint32_t level);
    void set_rehearsals(std::uint64_t rehearsals);

private:
    // `hash` is absent where hashing is put off.
    template <Plain Kind>
    void put(typename Kind::Pointer row, const std::optional<Digest>& hash);

    // What hangs on a row that came (no before), changed, or went (no now): the indexes, and the
    // note of the change.
    template <class Kind>
    void follow(Kind, const typename Kind::Pointer& before, const typename Kind::Pointer& now) {
        changes_.of<Kind>().push_back(now ? now : before);
    }
    void follow(Nodes, const NodePtr& before, const NodePtr& now);
    void follow(Jobs, const JobPtr& before, const JobPtr& now);
    void follow(JobVersions, const JobPtr& before, const JobPtr& now);
    void follow(Evaluations, const EvaluationPtr& before, const EvaluationPtr& now);
    void follow(Deployments, const DeploymentPtr& before, const DeploymentPtr& now);
    void follow(AclTokens, const AclTokens::Pointer& before, const AclTokens::Pointer& now);
    void follow(Services, const Services::Pointer& before, const Services::Pointer& now);
    void follow(Variables, const Variables::Pointer& before, const Variables::Pointer& now);
    void follow(HostVolumes, const HostVolumes::Pointer& before, const HostVolumes::Pointer& now);
    void follow(CsiAttachments, const CsiAttachments::Pointer& before,
                const CsiAttachments::Pointer& now);
    void follow(VolumeClaims, const VolumeClaims::Pointer& before,
                const VolumeClaims::Pointer& now);

    void touched(Table table);
    void add(Table table, const Digest& hash);
    void subtract(Table table, const Digest& hash);
    void hold_job(const AllocationJobKey& key, const JobPtr& job, std::uint64_t times);
    void release_job(const AllocationJobKey& key);

    Tables& tables_;
    std::uint64_t index_;
    Changes& changes_;
    Unhashed* unhashed_;
};

template <Plain Kind>
void TableWriter::put(typename Kind::Pointer row) {
    const auto hash =
        unhashed_ == nullptr ? std::optional{row_hash(Kind::table, *row)} : std::nullopt;
    put<Kind>(std::move(row), hash);
}

template <Plain Kind>
void TableWriter::put(typename Kind::Pointer row, const std::optional<Digest>& hash) {
    const typename Kind::Key key = Kind::key(*row);
    typename Kind::Stored stored{row, hash};
    if (hash) add(Kind::table, *hash);
    const auto before = tables_.of<Kind>().put(key, std::move(stored));
    if (before && before->hash) subtract(Kind::table, *before->hash);
    if (unhashed_ != nullptr && (!before || before->hash)) unhashed_->of<Kind>().push_back(key);
    touched(Kind::table);
    follow(Kind{}, before ? before->row : nullptr, row);
}

template <Plain Kind>
void TableWriter::erase(const typename Kind::Key& key) {
    const auto before = tables_.of<Kind>().erase(key);
    if (!before) return;
    if (before->hash) subtract(Kind::table, *before->hash);
    touched(Kind::table);
    follow(Kind{}, before->row, nullptr);
    // Only a row that the changes own keeps its address. A later row could get that of another.
    if (const auto& rows = changes_.of<Kind>(); !rows.empty() && rows.back() == before->row)
        changes_.removed.push_back(before->row.get());
}

}  // namespace drover::state
