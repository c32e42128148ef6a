// Counts the cases that each check has judged, those that each excuse has let pass, and those that
// each omission has left out.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string_view>

#include "sim/scenario/excuses.hpp"
#include "sim/scenario/omissions.hpp"

namespace drover::sim {

class Tally {
public:
    struct Share {
        std::uint64_t judged{}, omitted{};
    };

    void count(CheckName check, std::uint64_t cases) { cases_[position_of(check.form())] += cases; }
    void count(const Excuse& excuse) { ++excused_[excuse.name]; }
    void count(const Omission& omission, Share share) { add(omission.name, share); }
    void add(const Tally& other) {
        for (std::size_t i = 0; i < cases_.size(); ++i) cases_[i] += other.cases_[i];
        for (const auto& [name, times] : other.excused_) excused_[name] += times;
        for (const auto& [name, share] : other.shares_) add(name, share);
    }

    // The cases include the excused ones. `check` must be a row of `check_forms`.
    [[nodiscard]] std::uint64_t cases(const CheckForm& check) const {
        return cases_[position_of(check)];
    }
    [[nodiscard]] std::uint64_t excused(const Excuse& excuse) const {
        const auto found = excused_.find(excuse.name);
        return found == excused_.end() ? 0 : found->second;
    }
    [[nodiscard]] Share share(const Omission& omission) const {
        const auto found = shares_.find(omission.name);
        return found == shares_.end() ? Share{} : found->second;
    }

private:
    void add(std::string_view omission, Share share) {
        Share& sum = shares_[omission];
        sum = {sum.judged + share.judged, sum.omitted + share.omitted};
    }
    static std::size_t position_of(const CheckForm& check) {
        return static_cast<std::size_t>(&check - check_forms.data());
    }

    std::array<std::uint64_t, check_forms.size()> cases_{};
    std::map<std::string_view, std::uint64_t> excused_;
    std::map<std::string_view, Share> shares_;
};

}  // namespace drover::sim
