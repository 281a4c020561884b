<?xml version="1.0" encoding="UTF-8"?>
<!-- Describes the jar for Maven and Gradle. pack.sh builds it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>usher</groupId>
  <artifactId>usher-client</artifactId>
  <version>0.6.0</version>
  <name>usher-client</name>
  <description>License client for Java: holds a seat, verifies it offline and releases it</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
</project>
