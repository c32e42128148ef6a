#include "engine/schema/json/json_unknown.hpp"

#include <gtest/gtest.h>

#include "engine/schema/job.pb.h"

namespace drover::schema {
namespace {

std::vector<std::string> unknown(const char* text) {
    const auto json = parse_json(text);
    EXPECT_TRUE(json) << text;
    return json ? unknown_members(*json, *Job::descriptor()) : std::vector<std::string>{};
}

TEST(JsonUnknown, members_are_named_by_their_path) {
    using Paths = std::vector<std::string>;
    EXPECT_EQ(unknown(R"({"ID": "web", "Pirority": 70,
                          "TaskGroups": [{"Name": "a"}, {"Name": "b", "Cuont": 3,
                            "Volumes": {"data": {"Sorce": "x"}}}]})"),
              (Paths{"Pirority", "TaskGroups[1].Cuont", "TaskGroups[1].Volumes.data.Sorce"}));
}

TEST(JsonUnknown, empty_and_zero_members_are_not_reported) {
    EXPECT_TRUE(unknown(R"({"ConsulToken": "", "New": null, "Off": false, "Number": 0, "List": [],
                            "Map": {}})")
                    .empty());
}

TEST(JsonUnknown, keys_of_free_form_maps_are_not_reported) {
    EXPECT_TRUE(unknown(R"({"id": "any letter case", "Meta": {"anything": "goes"},
                            "TaskGroups": [{"Tasks": [{"Config": {"args": [{"x": 1}]},
                              "Env": {"A": "b"}}]}]})")
                    .empty());
}

}  // namespace
}  // namespace drover::schema
