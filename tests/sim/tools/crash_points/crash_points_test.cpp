// Tries a sample of the crash points of three scenarios. `make soak` tries all of them.
#include <gtest/gtest.h>

#include "sim/run/scenario_file.hpp"
#include "sim/tools/crash_points/crash_points.hpp"

namespace drover::sim {
namespace {

class CrashPoints : public testing::TestWithParam<const char*> {
protected:
    [[nodiscard]] CrashResults try_sample(std::size_t stride) const {
        const CrashSurvey survey = survey_crash_points(scenario, 1);
        EXPECT_EQ(survey.baseline.verdict, Class::pass) << survey.baseline.message;
        EXPECT_GE(survey.points, 2000U);
        std::vector<CrashCase> sample;
        for (std::size_t i = 0; i < survey.cases.size(); i += stride)
            sample.push_back(survey.cases[i]);
        return try_crashes(scenario, 1, sample, {.threads = 2});
    }

    Scenario scenario =
        read_scenario_file(DROVER_SOURCE_DIR "/scenarios/crash-points/crash-points-of-" +
                           std::string{GetParam()} + ".yaml")
            .value()
            .scenario;
};

TEST_P(CrashPoints, AreSurvived) {
    for (const auto& [crash, report] : try_sample(151).failures)
        ADD_FAILURE() << crash.step() << ": " << report.message;
}

// The check of the protocol would notice the bug without any crash, so it is off.
TEST_P(CrashPoints, RevealAnAcknowledgementBeforeTheSync) {
    scenario.sabotage.acknowledge_early = true;
    scenario.checks.raft = false;
    EXPECT_FALSE(try_sample(7).failures.empty());
}

INSTANTIATE_TEST_SUITE_P(Of, CrashPoints, testing::Values("a-deployment", "a-drain", "an-upgrade"));

}  // namespace

}  // namespace drover::sim
