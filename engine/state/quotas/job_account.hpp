// Adds up what one job counts against the limits of a quota. An instance counts once, however many
// allocations it has one after the other: the one that is stopping or unknown, the one that waits
// to take its place, and the replacement that is due. Only allocations that run together add up.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "engine/state/quotas/claims.hpp"
#include "engine/state/quotas/ledger.hpp"

namespace drover::state {

struct NewAllocation {
    const JobPtr& job;
    const schema::TaskGroup& group;
    std::string_view name;
    Uuid node;  // only a system job needs it
    InstanceRole role{};
    const Consumption& size;
};

class JobAccount {
public:
    enum class Rows : std::uint8_t {
        all,
        unsettled,  // it has only the instances with an unsettled row, and must not be changed
    };
    // The tables and the ledger must outlive the account.
    JobAccount(const Tables& tables, const QuotaLedger& ledger, const JobKey& key, Rows rows);
    JobAccount(const JobAccount&) = delete;
    JobAccount& operator=(const JobAccount&) = delete;

    [[nodiscard]] const Shares& total() const { return total_; }
    // Returns the sum of the live rows that it has read, which the derived sum contains too.
    [[nodiscard]] const Shares& live_sum() const { return live_sum_; }
    // Whether the name needs an allocation: it has none, and has neither finished nor given up.
    [[nodiscard]] bool is_vacant(std::string_view name) const;

    // Adds the row, or replaces the one with its ID.
    void put(const AllocationRow& row);
    // Replaces the row by what it is once a plan has stopped it.
    void stop(AllocationRow row, bool is_lost);
    // An update in place gives the live allocation another size or node pool.
    void resize(const AllocationRow& row, const schema::Job& job, const Consumption& size);
    void add(const NewAllocation& allocation);
    // Returns what add() would add to the total. `replaced` is stopped for it, and may be null.
    [[nodiscard]] Shares growth(const NewAllocation& allocation, const AllocationRow* replaced);

private:
    struct Key {
        std::string name;
        Uuid node;  // nil unless the job has its names on every node
        InstanceRole role{};
        friend auto operator<=>(const Key&, const Key&) = default;
    };
    struct Claim {
        enum State : std::uint8_t { live, unknown, ending, ended };
        Uuid id;  // nil for a new allocation
        std::uint64_t create_index{};
        Shares shares;
        State state{};
        bool runs_beside_others{};
        Vacancy vacancy{};
    };
    struct Instance {
        std::vector<Claim> claims;
        Shares counted;
        bool is_live{};
        Vacancy vacancy;
        Shares room;  // that its replacement keeps
    };
    // The latest vacancy comes first, because an earlier one may have freed its room already.
    struct Rank {
        std::int64_t due_below{};
        std::uint64_t decided_at{};
        std::string name;
        friend auto operator<=>(const Rank& a, const Rank& b) {
            return std::tie(b.due_below, b.decided_at, a.name) <=>
                   std::tie(a.due_below, a.decided_at, b.name);
        }
    };
    // The vacancies of a group that keep their room come before those that exceed its count.
    struct Group {
        using Queue = std::map<Rank, Instance*>;
        std::int64_t live{}, final{}, wanted_vacancies{};  // each counts instances
        Queue kept, surplus;

        void count(const Instance& instance, int change);
        // Returns how many more vacancies fit under this one's count. It is negative if too many
        // do.
        [[nodiscard]] std::int64_t places_left(const Vacancy& vacancy) const;
    };

    void read_unsettled(const JobKey& key);
    [[nodiscard]] static Key key_for(const AllocationRow& row);
    [[nodiscard]] static Key key_for(const NewAllocation& allocation);
    [[nodiscard]] Claim claim_for(const AllocationRow& row) const;
    [[nodiscard]] Claim claim_for(const NewAllocation& allocation) const;
    [[nodiscard]] bool is_unrelated(const Key& key, std::string_view group) const;
    template <class Edit>
    void change(const Key& key, std::string_view group, const Edit& edit);
    static void decide(Instance& instance);
    void settle(Group& group);
    void recount(Instance& instance, bool keeps_room);

    const Tables& tables_;
    const QuotaLedger& ledger_;
    JobPtr job_;
    std::map<Key, Instance> instances_;
    std::map<std::string, Group, std::less<>> groups_;
    Shares total_, live_sum_;
};

}  // namespace drover::state
