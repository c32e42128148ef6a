// Walks the job specification's schema, and requires a check or a reason for each attribute.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "engine/schema/job.pb.h"
#include "sim/scenario/names.hpp"

namespace drover::sim {
namespace {

// Maps "Message.field" to the rest of its line in attributes.txt.
std::map<std::string, std::string> listed_attributes() {
    std::map<std::string, std::string> listed;
    std::ifstream file{DROVER_SOURCE_DIR "/sim/model/attributes.txt"};
    for (std::string line; std::getline(file, line);) {
        if (line.empty() || line.starts_with('#')) continue;
        const std::size_t colon = line.find(": ");
        std::istringstream words{line.substr(0, colon)};
        std::string message;
        words >> message;
        for (std::string field; words >> field;)
            EXPECT_TRUE(listed.emplace(message + "." + field, line.substr(colon + 2)).second)
                << line;
    }
    return listed;
}

TEST(Attributes, each_has_a_check_or_a_reason) {
    auto listed = listed_attributes();
    std::vector waiting{schema::Job::descriptor()};
    std::set seen{schema::Job::descriptor()};
    while (!waiting.empty()) {
        const auto& message = *waiting.back();
        waiting.pop_back();
        for (int i = 0; i < message.field_count(); ++i) {
            const auto& field = *message.field(i);
            const std::string name = message.name() + "." + field.name();
            const auto line = listed.extract(name);
            const auto* const block = field.message_type();
            const bool is_block = block != nullptr && !block->name().ends_with("Pair");
            const bool has_reason = line && line.mapped().starts_with("no check. ");
            EXPECT_TRUE(line || is_block) << "add " << name << " to sim/model/attributes.txt";
            if (is_block && !has_reason && seen.insert(block).second) waiting.push_back(block);
            std::istringstream checks{line && !has_reason ? line.mapped() : ""};
            for (std::string check; checks >> check;)
                EXPECT_NE(find_form(check_forms, check), nullptr) << name << " names " << check;
        }
    }
    for (const auto& [name, rest] : listed)
        ADD_FAILURE() << name << " is not reached in the schema";
}

}  // namespace
}  // namespace drover::sim
