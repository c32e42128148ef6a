// Tests that the model's reports show objects in words.
#include <gtest/gtest.h>

#include "sim/model/access/restore.hpp"

namespace drover::sim::model::access {
namespace {

TEST(ReportWords, a_request_shows_neither_protobuf_text_nor_bytes) {
    schema::Request request;
    request.mutable_stop_allocation()->set_allocation_id(std::string(16, '\x11'));
    request.mutable_stop_allocation()->set_force(true);
    EXPECT_EQ(in_words(request),
              "stop allocation (allocation id 11111111-1111-1111-1111-111111111111, force)");
    request.mutable_dispatch_job()->set_job_id("report");
    request.mutable_dispatch_job()->set_payload("\x01\x02");
    EXPECT_EQ(in_words(request), "dispatch job (job id \"report\", payload of 2 bytes)");
}

TEST(ReportWords, a_lost_row_without_a_name_is_shown_by_its_fields) {
    const auto settings = std::make_shared<schema::SchedulerConfiguration>();
    settings->set_scheduler_algorithm("spread");
    const Store saved{5, [&](std::string_view table) {
                          return table == "settings" ? Store::Objects{settings} : Store::Objects{};
                      }};
    const Store empty{9, [](std::string_view) { return Store::Objects{}; }};
    EXPECT_EQ(restore_fault({saved, empty, empty}, "settings"),
              "has lost the row with scheduler algorithm \"spread\"");
}

}  // namespace
}  // namespace drover::sim::model::access
