#include "node/cmd/serve/request_reader.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/hosted/child/answer.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::serve {

RequestReader::RequestReader(const sim::Scenario& scenario) : scenario_(scenario) {
  const hosted::Definition* const definition = hosted::definition_of(scenario);
  if (definition == nullptr || !sim::has_extension(scenario.format->program, ".py")) return;
  const hosted::Description& description = definition->description();
  const auto& service = description.service;
  const auto is_compound = [](const hosted::Field& field) {
    return field.kind == hosted::Field::Kind::any;
  };
  for (const hosted::PayloadType& request : description.requests) {
    const bool is_standard = service && service->kind != hosted::Service::Kind::custom &&
                             service->find(request.name) != nullptr;
    if (!is_standard && std::ranges::any_of(request.fields, is_compound))
      compound_.push_back(request.name);
  }
  // Starting an interpreter later would hold up the node.
  if (!compound_.empty()) program_.emplace(scenario.format->program);
}

std::string RequestReader::name_error(const std::string& name) const {
  if (names().empty()) return "the protocol has no requests";
  if (std::ranges::count(names(), name) > 0) return {};
  return "unknown request " + sim::in_quotes(name) + "; " + sim::suggestion(name, names());
}

std::string RequestReader::verb_of(const std::string& name, std::string_view arguments) {
  if (const std::string error = name_error(name); !error.empty()) throw std::runtime_error(error);
  const sim::ProtocolFormat& format = *scenario_.format;
  const bool is_blank = arguments.find_first_not_of(" \t\r\n") == std::string_view::npos;
  const auto document = sim::Document::from_text(name, is_blank ? "{}" : arguments);
  sim::Reader reader(document);
  const std::string body =
      format.read_arguments ? format.read_arguments(name, reader, scenario_.nodes) : "";
  reader.finish();
  std::string verb = body.empty() ? name : name + " " + body;
  if (std::ranges::count(compound_, name) > 0) check_in_program(verb);
  return verb;
}

void RequestReader::check_in_program(const std::string& verb) {
  const hosted::Payload request = hosted::request_of(verb);
  if (!program_) program_.emplace(scenario_.format->program);
  std::string problem;
  try {
    problem =
        child::text_at(program_->ask(fmt::format(R"({{"op":"validate","type":{},"body":{}}})",
                                                 hosted::json_string(request.type), request.body)),
                       "problem");
  } catch (const hosted::MachineFailed& failed) {
    program_.reset();  // its process may have ended
    problem = failed.what();
  }
  if (!problem.empty()) throw std::runtime_error(request.type + ": " + problem);
}

}  // namespace lockstep::serve
