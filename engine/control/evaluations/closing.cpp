// See closing.hpp.
#include "engine/control/evaluations/closing.hpp"

#include <string>
#include <utility>

#include "engine/base/fault_site.hpp"
#include "engine/control/evaluations/broker.hpp"
#include "engine/schema/job.pb.h"

namespace drover::control {
namespace {

constexpr int evaluations_max = 728;  // in one entry

class Closing {
public:
    Closing(const state::StateView& view, const Mint& mint) : view_{view}, mint_{mint} {}

    // None where it is gone already.
    schema::Evaluation* close(const state::EvaluationPtr& evaluation, const char* status,
                              std::string why) {
        const state::EvaluationPtr stored = view_.evaluation(id_of(*evaluation));
        if (!stored) return nullptr;
        schema::Evaluation& closed = add();
        closed = *stored;
        closed.set_status(status);
        closed.set_status_description(std::move(why));
        closed.set_modify_time(mint_.wall.value());
        return &closed;
    }

    void give_up(const state::EvaluationPtr& evaluation, const Config& config) {
        const std::string limit = std::to_string(config.evaluation_delivery_limit);
        auto* failed =
            close(evaluation, "failed", "evaluation reached delivery limit (" + limit + ")");
        const state::JobPtr job = view_.job(job_of(*evaluation));
        if (failed == nullptr || !job) return;
        schema::Evaluation next = new_evaluation(mint_, *job, "failed-follow-up");
        next.set_priority(evaluation->priority());
        next.set_previous_eval(evaluation->id());
        next.set_wait((config.failed_follow_up_delay +
                       mint_.prng.between(Duration{0}, config.failed_follow_up_spread))
                          .count());
        failed->set_next_eval(next.id());
        // Beside it, however full the entry is: one without the other would lose the job.
        *body_->add_evaluations() = std::move(next);
    }

    std::vector<EntryPtr> entries() {
        std::vector<EntryPtr> sealed;
        for (auto& entry : entries_) {
            seal(*entry);
            sealed.push_back(std::move(entry));
        }
        return sealed;
    }

private:
    schema::Evaluation& add() {
        if (body_ == nullptr || body_->evaluations_size() >= evaluations_max ||
            is_forced(FaultSite::closing_cut)) {
            entries_.push_back(new_entry(mint_));
            body_ = entries_.back()->mutable_upsert_evaluations();
        }
        return *body_->add_evaluations();
    }

    const state::StateView& view_;
    const Mint& mint_;
    std::vector<std::shared_ptr<schema::Entry>> entries_;
    schema::EvaluationUpsert* body_ = nullptr;
};

}  // namespace

std::vector<EntryPtr> close_evaluations(const state::StateView& view, const Config& config,
                                        const Endings& endings, const Mint& mint) {
    Closing closing{view, mint};
    for (const auto& evaluation : endings.superseded) {
        closing.close(evaluation, "canceled", "canceled after more recent eval was processed");
    }
    for (const auto& evaluation : endings.duplicates) {
        closing.close(
            evaluation, "canceled",
            "existing blocked evaluation exists for job \"" + evaluation->job_id() + "\"");
    }
    for (const auto& evaluation : endings.given_up) closing.give_up(evaluation, config);
    return closing.entries();
}

}  // namespace drover::control
