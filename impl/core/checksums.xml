<?xml version="1.0" encoding="UTF-8"?>
<!-- Ties the classes of the package core to the sources that they were compiled from. raft prove and raft verify compare
     this list with the sources that they prove, and with the classes that they run. -->
<project name="checksums">
  <property name="package" value="dev/checkedraft/core"/>
  <property name="sources" location="${project.build.sourceDirectory}"/>
  <property name="classes" location="${project.build.outputDirectory}"/>
  <property name="work" location="${project.build.directory}/checksums"/>
  <property name="recorded" location="${classes}/META-INF/checked-raft-core.sha256"/>
  <property name="current" location="${work}/current.sha256"/>

  <target name="list">
    <delete dir="${work}" quiet="true"/>
    <mkdir dir="${work}"/>
    <checksum algorithm="SHA-256" todir="${work}" fileext=".sum" pattern="{0} {1}" forceOverwrite="true">
      <fileset dir="${sources}/${package}" includes="**/*.java" excludes="**/.*,**/.*/**"/>
      <fileset dir="${classes}/${package}" includes="*.class" erroronmissingdir="false"/>
    </checksum>
    <concat destfile="${current}" fixlastline="true">
      <sort>
        <fileset dir="${work}" includes="**/*.sum"/>
      </sort>
    </concat>
  </target>

  <!-- Before compiling. Maven compares only times, and would keep the class of a source that was put back. -->
  <target name="delete-stale" depends="list">
    <condition property="stale">
      <not>
        <filesmatch file1="${recorded}" file2="${current}"/>
      </not>
    </condition>
    <delete quiet="true">
      <fileset dir="${classes}" erroronmissingdir="false">
        <include name="none"/>
        <include name="${package}/*.class" if="stale"/>
        <include name="META-INF/checked-raft-core.sha256" if="stale"/>
      </fileset>
    </delete>
  </target>

  <!-- After compiling. -->
  <target name="record" depends="list">
    <copy file="${current}" tofile="${recorded}" overwrite="true"/>
  </target>
</project>
