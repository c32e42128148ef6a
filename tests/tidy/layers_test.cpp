// Plants faults to show that the check of the layers finds them. repository_lint_test.cpp applies
// the check to the repository.
#include "tests/tidy/layers.hpp"

#include <gtest/gtest.h>

namespace drover::tidy {
namespace {

using Lines = std::vector<std::string>;

Lines with_include(const std::string& path, const std::string& header) {
    return layer_violations({{path, {header}}});
}

Lines with_file(const std::string& path) { return with_include(path, "string"); }

TEST(Layers, an_include_may_point_downward_or_stay_in_its_folder) {
    EXPECT_EQ(with_include("agent/api/routes/a.cpp", "agent/api/json/b.hpp"), Lines{});
    EXPECT_EQ(with_include("agent/client/checks/a.cpp", "agent/log/b.hpp"), Lines{});
    EXPECT_EQ(with_include("io/tls/a.cpp", "io/tls/b.hpp"), Lines{});
    EXPECT_EQ(with_include("engine/state/query/a.cpp", "engine/policy/b.hpp"), Lines{});
}

TEST(Layers, an_upward_include_is_reported) {
    EXPECT_EQ(with_include("io/net/a.cpp", "io/tls/b.hpp"),
              Lines{"io/net/a.cpp includes io/tls/b.hpp, but io/tls/ is not below io/net/"});
    EXPECT_EQ(with_include("agent/api/json/a.cpp", "agent/api/api.hpp").size(), 1U);
    EXPECT_EQ(with_include("drivers/shared/os/a.cpp", "drivers/registry.hpp").size(), 1U);
    EXPECT_EQ(with_include("engine/state/query/a.cpp", "engine/acl/rules.hpp").size(), 1U);
}

TEST(Layers, an_include_within_a_layer_is_reported) {
    EXPECT_EQ(with_include("agent/api/http/a.cpp", "agent/client/checks/b.hpp").size(), 1U);
    EXPECT_EQ(with_include("drivers/docker/a.cpp", "drivers/podman/b.hpp").size(), 1U);
}

TEST(Layers, the_model_includes_only_messages_of_the_engine) {
    EXPECT_EQ(with_include("sim/model/jobs/a.cpp", "engine/schema/job.pb.h"), Lines{});
    for (const std::string folder :
         {"scheduler", "control", "client", "acl", "state", "schema/objects"})
        EXPECT_EQ(with_include("sim/model/jobs/a.cpp", "engine/" + folder + "/b.hpp").size(), 1U);
    EXPECT_EQ(with_include("sim/checks/a.cpp", "engine/scheduler/plan.hpp").size(), 1U);
}

TEST(Layers, a_loose_source_file_is_reported) {
    for (const std::string folder : {"agent", "sim", "io", "drivers", "drivers/shared"}) {
        EXPECT_EQ(with_file(folder + "/a.cpp"),
                  Lines{folder + "/a.cpp is a loose source file; move it into a sub-folder"});
    }
    EXPECT_EQ(with_file("drivers/registry.cpp"), Lines{});
}

TEST(Layers, an_unknown_folder_is_reported) {
    for (const char* path : {"agent/misc/a.cpp", "agent/server/misc/a.cpp", "io/net/misc/a.hpp"}) {
        const Lines found = with_file(path);
        ASSERT_EQ(found.size(), 1U) << path;
        EXPECT_TRUE(found[0].contains("unknown folder")) << found[0];
    }
}

}  // namespace
}  // namespace drover::tidy
